/*
 * A restart that cuts the log, under a non-durable policy. Three voters: a member that has lost power and with it the unsynced end
 * of its log, a member that may be absent for any time, and a standby that follows the stable log.
 *
 * Nothing becomes stable after the power loss, so the log is fixed, and a position in it is a number from 1 to END. A proposed view
 * is its cut and its members. One that the surviving member proposes keeps everything, so its cut is END. As in lockstep.pml, a
 * message may be received at any later time, or never. The restart's grace may thus end at any moment.
 *
 * lockstep.pml covers the rest of Paxos. Here a cut counts as decidable from its first acceptance on, since a later ballot may
 * revive it. Further acceptances, and those of a view that keeps everything, would only remove behaviours, and are left out.
 *
 * The rules are numbered as in docs/internals/protocol.md.
 */

#ifndef END        /* the last stable position */
#define END 2
#endif
#ifndef BALLOTS    /* concurrent attempts */
#define BALLOTS 2
#endif
#ifndef CRASHES    /* restarts after the first power loss */
#define CRASHES 1
#endif

#define REBOOTED 0
#define ABSENT 1
#define STANDBY 2

#define GATHER 0
#define STAGE 1
#define ACCEPT 2
#define DECIDABLE 3
#define OVER 4

#define BIT(n) (1 << (n))
#define IN(n, mask) (((mask) >> (n)) & 1)
#define IS_MAJORITY(mask) (IN(0, mask) + IN(1, mask) + IN(2, mask) >= 2)
#define MAX(x, y) ((x) > (y) -> (x) : (y))
#define LOWER(x, y) x = ((y) != 0 && ((x) == 0 || (y) < (x)) -> (y) : (x))

/* Per server. 0 stands for no position. */
byte mark[3];                  /* the fsynced prefix of a member's log */
byte formerMark[3];            /* the mark that it reported before it gave up its log */
byte applied[3];
byte saved[3];                 /* its checkpoint is here or later */
byte staged[3];                /* the ballots whose base it holds, as a bit mask */
byte promised[3];
bool hasAcceptedCut[3];

/* Per ballot, from 1. */
byte phase[BALLOTS + 1];
byte promises[BALLOTS + 1];    /* whose promises have arrived */
bool findsAccepted[BALLOTS + 1];
byte lowestMark[BALLOTS + 1];  /* the lowest reported position that is known to reach a member's mark */
byte cut[BALLOTS + 1];
byte source[BALLOTS + 1];
byte members[BALLOTS + 1];     /* who is ready */

bool live = true;              /* whether ABSENT is still in the old view */
byte crashes;

/* Only the assertions read these. */
byte barrier;                  /* the last completed barrier */
byte held[BALLOTS + 1];        /* the most that a server had when it promised */
byte donors;                   /* whose state a server took in exchange for its log or base */

byte s, b, position;           /* the choices of one step */
hidden byte i, j, lowestStaged, furthestStaged, has, reported, dropped, stuck, passed, goal;

#define IS_LIVE(s) ((s) == ABSENT && live)
#define HOLDS_BASE(s, v) (IN(v, staged[s]) || mark[s] >= cut[v])
#define CAN_BEGIN(s, v) (IN(s, members[v]) && applied[s] <= cut[v] && HOLDS_BASE(s, v))

/* Moves the position on to any other, up to the limit. */
inline upTo(limit) {
    do
    :: position < limit -> position++
    :: break
    od;
    skip /* a break must not jump into a d_step */
}

/* Works out what a server has, and what its promise says. */
inline inspect(server) {
    lowestStaged = 0;
    furthestStaged = 0;
    for (i : 1 .. BALLOTS) {
        if
        :: IN(i, staged[server]) -> LOWER(lowestStaged, cut[i]); furthestStaged = MAX(furthestStaged, cut[i])
        :: else
        fi
    }
    has = MAX(MAX(applied[server], mark[server]), furthestStaged);
#if defined(BUG_STANDBY_IGNORED)
    reported = mark[server]
#elif defined(BUG_STAGED_CUT_NO_SOURCE)
    reported = MAX(applied[server], mark[server])
#else
    reported = has
#endif
}

/* Forgets what no later step reads, to keep the state space small. */
inline leave(next) {
    phase[b] = next;
    members[b] = (next == OVER -> 0 : members[b]);
    source[b] = (next == ACCEPT -> source[b] : 0);
    promises[b] = 0;
    held[b] = 0
}

/* A live member fsyncs its log first (rule 4). */
inline promise() {
    promised[s] = b;
    mark[s] = (IS_LIVE(s) -> END : mark[s])
}

/* A server may answer one ballot repeatedly, each time with its current progress. */
inline hearPromise() {
    inspect(s);
#ifdef BUG_STAGED_CUT_NO_SOURCE
    held[b] = MAX(held[b], reported);
#else
    held[b] = MAX(held[b], has);
#endif
    if
    :: phase[b] == GATHER ->
        promises[b] = promises[b] | BIT(s);
        findsAccepted[b] = findsAccepted[b] || hasAcceptedCut[s];
        LOWER(lowestMark[b], mark[s]);
        LOWER(lowestMark[b], formerMark[s]);
        LOWER(lowestMark[b], lowestStaged);
        if
        :: reported > cut[b] -> cut[b] = reported; source[b] = s
        :: else
        fi
#if defined(BUG_LATE_PROMISE_IGNORED)
#elif defined(BUG_ONLY_LIVE_MEMBER_HEARD)
    :: phase[b] == STAGE && reported > cut[b] && (live || s != ABSENT) -> leave(OVER)
#else
    :: phase[b] == STAGE && reported > cut[b] -> leave(OVER)
#endif
    :: else
    fi
}

/* Every member had fsynced each completed barrier, so a cut that reaches any member's mark keeps them all. */
inline choose() {
    if
    :: findsAccepted[b] ->
        cut[b] = 0;
        leave(OVER)
#ifdef BUG_CUT_BELOW_EVERY_MARK
    :: !findsAccepted[b] ->
#else
    :: !findsAccepted[b] && lowestMark[b] != 0 && lowestMark[b] <= cut[b] ->
#endif
        dropped = cut[b] < barrier;
        assert(dropped == 0);
        phase[b] = STAGE;
        promises[b] = 0
    :: else ->
        /* The restart may wait only for a server whose state has replaced a log or base, or for a newer promise. */
        stuck = (donors & promises[b]) == donors;
        for (j : 0 .. 2) {
            inspect(j);
            stuck = stuck && !(IN(j, promises[b]) && (reported > cut[b] || lowestStaged != 0 && lowestStaged <= cut[b]))
        }
        assert(stuck == 0);
        cut[b] = 0;
        leave(OVER)
    fi;
    findsAccepted[b] = false;
    lowestMark[b] = 0
}

#define IS_OFFERED (phase[b] == STAGE && !IN(s, members[b]))

/* The source is ready first. It stages nothing if its own log is the base. */
inline stage() {
    inspect(s);
    if
    :: (s == source[b] -> has >= cut[b] : IN(source[b], members[b])) ->
        staged[s] = (s == source[b] && mark[s] >= cut[b] -> staged[s] : staged[s] | BIT(b));
        members[b] = members[b] | BIT(s)
    :: else
    fi
}

/* The joiners that are not ready are left out (rule 6). */
inline propose() {
    dropped = cut[b] < held[b];
    assert(dropped == 0);
#ifdef GOAL_CUT_FROM_COPY
    goal = source[b] == STANDBY && donors != 0;
    assert(goal == 0);
#endif
    leave(ACCEPT)
}

/* A copied state replaces the log and, at worst, everything that is staged. */
inline copyState(donor) {
    donors = (mark[s] != 0 || staged[s] != 0 -> donors | BIT(donor) : donors);
    formerMark[s] = (mark[s] != 0 && promised[s] != 0 -> mark[s] : formerMark[s]);
    mark[s] = 0;
    staged[s] = 0;
    applied[s] = position;
    saved[s] = position
}

/* The source accepts first, and only if it could still begin the view. */
#if defined(BUG_OTHERS_ACCEPT_FIRST)
#define MAY_ACCEPT (s != source[b] || CAN_BEGIN(s, b))
#elif defined(BUG_SOURCE_STATE_UNCHECKED)
#define MAY_ACCEPT (s == source[b] && HOLDS_BASE(s, b))
#elif defined(BUG_SOURCE_BASE_UNCHECKED)
#define MAY_ACCEPT (s == source[b] && applied[s] <= cut[b])
#else
#define MAY_ACCEPT (s == source[b] && CAN_BEGIN(s, b))
#endif

inline accept() {
    promise();
    hasAcceptedCut[s] = true;
    leave(DECIDABLE)
}

/* An offer of any ballot may make a joiner copy the source's state. */
#ifdef BUG_COPIES_PAST_CUT
#define MAY_COPY_TO_JOIN true
#else
#define MAY_COPY_TO_JOIN (!hasAcceptedCut[s])
#endif

#ifdef BUG_FOLLOWS_PAST_CUT
#define MAY_FOLLOW (live && applied[s] < END)
#else
#define MAY_FOLLOW (live && applied[s] < END && staged[s] == 0 && !hasAcceptedCut[s])
#endif

/* The state goes back to a checkpoint, and a member replays its fsynced log. */
inline restart() {
    crashes++;
    live = live && s != ABSENT;
    applied[s] = position;
    saved[s] = (mark[s] == 0 -> position : saved[s])
}

/* If every member's state has passed the cut or lacks its base, nobody can begin the view. */
inline checkDecidable() {
    for (i : 1 .. BALLOTS) {
        passed = phase[i] == DECIDABLE && !(CAN_BEGIN(0, i) || CAN_BEGIN(1, i) || CAN_BEGIN(2, i));
        assert(passed == 0)
    }
}

/* START fixes the marks and the standby's position, so that a planted error is found sooner. */
#ifdef START
#define FIRST_POSITION position = START
#else
#define FIRST_POSITION position = 1; upTo(END)
#endif

init {
    atomic {
        FIRST_POSITION; mark[REBOOTED] = position; applied[REBOOTED] = position;
        FIRST_POSITION; mark[ABSENT] = position; applied[ABSENT] = END;
        FIRST_POSITION; applied[STANDBY] = position;
        d_step {
            saved[0] = 1; saved[1] = 1; saved[2] = 1;
            barrier = mark[REBOOTED];
            LOWER(barrier, mark[ABSENT]);
            position = 0
        }
    }
    do
    :: atomic {
        if
        :: s = REBOOTED
        :: s = ABSENT
        :: s = STANDBY
        fi;
        if
        :: MAY_FOLLOW ->
            position = applied[s] + 1;
            upTo(END);
            if
            :: applied[s] = position
            :: d_step { copyState(ABSENT) }
            fi
        :: crashes < CRASHES ->
            position = MAX(saved[s], mark[s]);
            upTo(applied[s]);
            d_step { restart() }
        :: select(b : 1 .. BALLOTS);
            if
            :: d_step { promised[s] <= b && phase[b] <= STAGE; promise(); hearPromise() }
            :: d_step { s == 0 && phase[b] == GATHER && IS_MAJORITY(promises[b]); choose() }
            :: d_step { IS_OFFERED; stage() }
            :: IS_OFFERED && IN(source[b], members[b]) && !IS_LIVE(s) && MAY_COPY_TO_JOIN ->
                position = saved[source[b]];
                upTo(applied[source[b]]);
                d_step { copyState(source[b]) }
            :: d_step { s == 0 && phase[b] == STAGE && cut[b] < END && IS_MAJORITY(members[b]); propose() }
            :: d_step { phase[b] == ACCEPT && promised[s] <= b && MAY_ACCEPT; accept() }
            :: else
            fi
        fi;
        d_step { checkDecidable(); s = 0; b = 0; position = 0 }
    }
    od
}
