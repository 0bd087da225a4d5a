/*
 * How an ensemble of three orders its slots, and how one view follows another: claims, empty slots skipped early, wedge, promise,
 * choice, staging, acceptance, decision, install; with crashes, and a coordinator per ballot. docs/internals/verification.md maps it to the code.
 *
 * A message is a fact that was said: whoever it concerns may take it at any later time, twice, or never. So delays, losses,
 * repetitions and overtaking need no channels. Indexes are stored plus one: 0 is "nothing yet".
 *
 * The rules are numbered as in docs/internals/protocol.md.
 */

#ifndef VIEWS      /* views that carry slots, each with the election of its successor */
#define VIEWS 1
#endif
#ifndef VOTERS     /* 3 or 5 servers, each with a disk that votes; the last two of five do nothing else */
#define VOTERS 3
#endif
#ifndef MEMBERS    /* who lives in the first of them; a voter that does not is outside and has not its base */
#define MEMBERS 7
#endif
#ifndef INDEXES    /* slots that a member owns in a view */
#define INDEXES 2
#endif
#ifndef SLOTS      /* slots of a view that may carry data */
#define SLOTS 2
#endif
#ifndef BALLOTS    /* attempts per election; each has a coordinator of its own, they run side by side */
#define BALLOTS 2
#endif
#ifndef FIRST_ROUND /* how many of the ballots are in the first round, whose promises a live member does not store */
#define FIRST_ROUND 0
#endif
#ifndef LATE_COORDINATOR /* 1: a live coordinator may leave itself out, and need not have promised */
#define LATE_COORDINATOR 0
#endif
#ifndef CRASHES    /* members of a view that may crash; processes outside do so at will */
#define CRASHES 2
#endif

#define UNSEEN 1   /* a disk loses the last of its slots, and takes it for one that was never written */
#define SEEN 2     /* a disk loses slots in the midst of its log, and knows it by those behind them */
#ifndef DAMAGE     /* what may happen to one disk, before it reports */
#define DAMAGE 0
#endif
#ifndef SPARE      /* unseen damages to be survived: for each, a restart waits for one report more than it needs */
#define SPARE 0
#endif

#define BIT(m) (1 << (m))
#define IN(m, mask) (((mask) >> (m)) & 1)
#define SIZE(mask) (IN(0, mask) + IN(1, mask) + IN(2, mask) + IN(3, mask) + IN(4, mask))
#define MAJORITY (VOTERS / 2 + 1)
#define LAST (VOTERS - 1)
#define ALL ((1 << VOTERS) - 1)
#define MIN_VIEW MAJORITY

#define CELL(m, k) ((m) * 3 + (k))
#define ROW(v, m, k) (((v) * VOTERS + (m)) * 3 + (k))
#define VM(v, m) ((v) * VOTERS + (m))
#define VB(v, b) ((v) * BALLOTS + (b) - 1)
#define VBM(v, b, m) (VB(v, b) * VOTERS + (m))
#define PLACE(x, k) (((x) - 1) * 3 + (k))
#define DATA(v, x, k) ((data[v] >> PLACE(x, k)) & 1)

/* ---- the view: slots and the shared table ---- */
short data[VIEWS];                  /* which places were sent with data */
byte sent[VIEWS];                   /* how many */
byte claim[VIEWS * VOTERS];         /* the claim in a member's row */
byte row[VIEWS * VOTERS * 3];       /* row(m)[k]: the last data slot of k that m says it has secured */
#ifdef FLUSHED_LATER
byte flushed[VIEWS * VOTERS * 3];   /* ... and the last that is on its medium: no loss of power takes it */
#else
#define flushed row
#endif
byte known[VOTERS * 3];             /* the claim of k that counts at m */
byte received[VOTERS * 3];          /* the last data slot of k that came to m, without a gap */
byte logged[VOTERS * 3];            /* the last data slot of k in the log of m's disk, of the view that the disk has installed */
byte lived[VIEWS + 1];              /* the members of each view */
byte delivered[VIEWS];              /* ghost: somebody delivered all places below this one */

/* ---- processes and disks ---- */
byte installed[VOTERS];             /* the view whose base the disk holds; 255: none */
byte at[VOTERS];                    /* the newest view known to be decided: its successor is voted on */
byte live = MEMBERS;                /* processes that live in the view their disk has installed */
byte staged[VIEWS * VOTERS];        /* values (by the ballot that made them) whose base is staged on the disk */
#ifdef FLUSHED_LATER
byte forgot;                        /* disks that lost some of what was secured, with the power */
#else
#define forgot 0
#endif
#if DAMAGE
byte damaged;                       /* the disk that lost something that was on its medium */
#else
#define damaged 0
#endif

/* ---- the election of each view's successor ---- */
byte promised[VIEWS * VOTERS];
byte accepted[VIEWS * VOTERS];      /* the ballot accepted last */
byte report[VIEWS * VOTERS * 3];    /* frozen with the first promise, and rebuilt from the log if that is forgotten */
byte phase[VIEWS * BALLOTS];
#define UNUSED 0
#define GATHER 1
#define STAGE 2
#define ACCEPT 3
#define MEND 4
#define OVER 5
byte votes[VIEWS * BALLOTS];        /* who promised ... */
byte voteLive[VIEWS * BALLOTS];     /* ... as a live member of the view ... */
byte voteHere[VIEWS * BALLOTS];     /* ... whose incarnation lives on, live or not ... */
byte voteBase[VIEWS * BALLOTS];     /* ... from a disk that holds the view's base ... */
byte voteAccepted[VIEWS * BALLOTS * VOTERS]; /* ... and had accepted in this ballot */
byte value[VIEWS * BALLOTS];        /* the ballot that made the value proposed in this one; what follows is that value */
byte members[VIEWS * BALLOTS];
byte named[VIEWS * BALLOTS];        /* members whose incarnation lives on */
byte fromLog[VIEWS * BALLOTS];      /* members that take the base from their log: survivors, or the restart source */
byte trim[VIEWS * BALLOTS * VOTERS];
byte tellers[VIEWS * BALLOTS];      /* who has accepted in this ballot */
byte decided[VIEWS];                /* the first ballot in which a majority did */
#ifdef BUG_TRIM_FROM_ROWS
byte seen[VIEWS * BALLOTS * 9];     /* the table as the coordinator saw it when it began */
#endif
#ifdef BUG_TRANSFERS_DELIVERED_PART
byte stagedPart[3];
#endif

/* Scratch of one step; what must live through a choice is local to the process instead. */
hidden byte x, y, c, k, i, w, u;
hidden byte good, stuck;
hidden byte goal;

#ifndef COORDINATOR
#define COORDINATOR(b) (((b) - 1) % 3)
#endif
#define STEADY(m) (IN(m, live) && at[m] < VIEWS && promised[VM(at[m], m)] == 0)
#ifdef BUG_SECURES_AFTER_REPORT
#define RECEIVES(m) (IN(m, live) && at[m] < VIEWS)
#else
#define RECEIVES(m) STEADY(m)
#endif
#ifdef BUG_ACCEPTED_IGNORED
#define HAD_ACCEPTED(v, b, a) 0
#else
#define HAD_ACCEPTED(v, b, a) voteAccepted[VBM(v, b, a)]
#endif

#define V at[m]

#include "view.pml"
#include "voter.pml"
#include "coordinator.pml"
#include "lifecycle.pml"

/* ---- the processes ---- */

#ifdef AT_ONCE
#define NOW 1
#else
#define NOW 0
#endif
#define MAY(m) (at[m] < VIEWS)

#define STEADY_STEPS(sender) \
    :: d_step { MAY(m) && RECEIVES(m) && sender != m && received[CELL(m, sender)] < INDEXES -> receive(V, m, sender); skip } \
    :: d_step { !NOW && MAY(m) && STEADY(m) && sender != m && known[CELL(m, sender)] < claim[VM(V, sender)] -> \
        takeClaim(V, m, sender); skip } \
    :: d_step { MAY(m) && RECEIVES(m) && logged[CELL(m, sender)] < received[CELL(m, sender)] -> secure(V, m, sender); skip }

/* Only a live member coordinates in the first round. */
#define MAY_BEGIN(b) (phase[VB(V, b)] == UNUSED && at[COORDINATOR(b)] == V && promised[VM(V, COORDINATOR(b))] < b \
    && (b > FIRST_ROUND || IN(COORDINATOR(b), live)))

/* A member that has restarted may have forgotten a promise of the first round, so it refuses that whole round (rule 3). */
#ifdef BUG_FIRST_ROUND_NOT_REFUSED
#define ANSWERS(b) MAY(m)
#else
#define ANSWERS(b) (MAY(m) && (b > FIRST_ROUND || IN(m, live) || !IN(m, lived[V])))
#endif

/* A voter refuses ballots below its promise (rule 2). */
#define VOTE_STEPS(b, mayPromise, mayAccept) \
    :: d_step { ANSWERS(b) && mayPromise && promised[VM(V, m)] < b && (phase[VB(V, b)] == GATHER || MAY_BEGIN(b)) -> \
        promise(V, m, b); skip } \
    :: d_step { ANSWERS(b) && mayAccept && phase[VB(V, b)] == ACCEPT && promised[VM(V, m)] <= b && accepted[VM(V, m)] < b -> \
        accept(V, m, b); skip }

#define ELECTION_STEPS(b) \
    VOTE_STEPS(b, 1, 1) \
    :: d_step { MAY(m) && phase[VB(V, b)] == STAGE && !IN(m, live) && IN(m, named[VB(V, b)]) \
        && !IN(m, fromLog[VB(V, b)]) && !IN(b, staged[VM(V, m)]) -> stage(V, b, m); skip } \
    :: d_step { MAY(m) && phase[VB(V, b)] == MEND && IN(m, named[VB(V, b)] & fromLog[VB(V, b)]) -> mend(V, b, m); skip } \
    :: atomic { MAY(m) && COORDINATOR(b) == m && phase[VB(V, b)] == GATHER && SIZE(votes[VB(V, b)]) >= MAJORITY -> \
        choose(m, b) }

/* A process outside that has promised nothing and is named nowhere has nothing to lose: its crash would change nothing. */
#define NAMED(m, b) (BALLOTS >= b && IN(m, named[VB(V, b)]))
#define MAY_LOSE(m) (promised[VM(V, m)] != 0 || NAMED(m, 1) || NAMED(m, 2) || NAMED(m, 3))
#define MAY_CRASH(m) (IN(m, live) && SIZE(lived[V] & (ALL - live)) < CRASHES || !IN(m, live) && MAY_LOSE(m))

#ifdef FLUSHED_LATER
#define UNFLUSHED(m) (flushed[ROW(V, m, 0)] < row[ROW(V, m, 0)] || flushed[ROW(V, m, 1)] < row[ROW(V, m, 1)] \
    || flushed[ROW(V, m, 2)] < row[ROW(V, m, 2)])
/* Before a disk reports, everything on it is flushed: it can forget nothing afterwards. */
#define MAY_FORGET(m, k) (MAY(m) && !IN(m, live) && installed[m] == V && promised[VM(V, m)] == 0 \
    && logged[CELL(m, k)] > flushed[ROW(V, m, k)])
#endif
#if DAMAGE
#define MAY_BREAK(m) (MAY(m) && !IN(m, live) && installed[m] == V && promised[VM(V, m)] == 0 && damaged == 0)
#endif

proctype Member(byte m) {
    byte s, j, q;

end:
    do
    :: d_step { MAY(m) && STEADY(m) && sent[V] < SLOTS && known[CELL(m, m)] < INDEXES -> send(V, m); skip }
    STEADY_STEPS(0)
    STEADY_STEPS(1)
    STEADY_STEPS(2)
    ELECTION_STEPS(1)
#if BALLOTS > 1
    ELECTION_STEPS(2)
#endif
#if BALLOTS > 2
    ELECTION_STEPS(3)
#endif
    :: d_step { at[m] < VIEWS - 1 && decided[V] != 0 -> learn(V, m); skip }
    :: d_step { MAY(m) && MAY_CRASH(m) -> crash(m); skip }
#ifdef FLUSHED_LATER
    :: d_step { MAY(m) && STEADY(m) && UNFLUSHED(m) -> flush(V, m); skip }
    :: d_step { MAY_FORGET(m, 0) -> forget(m, 0); skip }
    :: d_step { MAY_FORGET(m, 1) -> forget(m, 1); skip }
    :: d_step { MAY_FORGET(m, 2) -> forget(m, 2); skip }
#endif
#if DAMAGE == SEEN
    :: d_step { MAY_BREAK(m) -> breakLog(m); skip }
#endif
#if DAMAGE == UNSEEN
    :: d_step { MAY_BREAK(m) && logged[CELL(m, 0)] > 0 -> tear(m, 0); skip }
    :: d_step { MAY_BREAK(m) && logged[CELL(m, 1)] > 0 -> tear(m, 1); skip }
    :: d_step { MAY_BREAK(m) && logged[CELL(m, 2)] > 0 -> tear(m, 2); skip }
#endif
    od
}

#if VOTERS > 3
/* The two voters outside are alike, so it is enough that the second does what the first did. */
proctype Voter(byte m) {
end:
    do
    VOTE_STEPS(1, (m == 3 || promised[VM(V, 3)] != 0), (m == 3 || accepted[VM(V, 3)] != 0))
    od
}
#endif

init {
    d_step {
        for (i : 0 .. LAST) {
            if
            :: !IN(i, MEMBERS) -> installed[i] = 255
            :: else
            fi
        }
        lived[0] = MEMBERS
    }
    atomic {
        run Member(0);
        run Member(1);
        run Member(2);
#if VOTERS > 3
        run Voter(3);
        run Voter(4)
#endif
    }
}
