/*
 * A full-cluster restart from outdated logs. A log ends at one index for each sender, so an old copy can have a later slot of one
 * sender without an earlier slot of another. That is a hole. A state has no hole: it has applied a prefix of the stable log.
 *
 * There are three voters, of which the first MEMBERS were the members of the last view, and one observer. The model begins after
 * that view has stopped, with any slots sent, any logs and any states. A member's state may be ahead of its own log, as when
 * dataLogDir is restored from an older copy than dataDir. A promise may arrive at any time, or never.
 *
 * There is one ballot, and its proposal counts as decided. lockstep.pml covers rival ballots, and history.pml those that restored
 * disks have forgotten. The coordinator never waits for restartGrace, which only adds behaviours.
 */

#ifndef MEMBERS
#define MEMBERS 2
#endif
#ifndef INDEXES    /* slots of each member */
#define INDEXES 2
#endif

#define SERVERS 4
#define VOTERS 3
#define ALL_MEMBERS (BIT(MEMBERS) - 1)
#define POSITIONS (MEMBERS * INDEXES)

#define GATHER 0
#define STAGE 1
#define DECIDED 2

#define BIT(n) (1 << (n))
#define IN(n, mask) (((mask) >> (n)) & 1)
#define IS_MAJORITY(mask) (IN(0, mask) + IN(1, mask) + IN(2, mask) >= 2)
#define MAX(x, y) ((x) > (y) -> (x) : (y))

/* Positions count from 0, in log order. Indexes count from 1, so that 0 stands for no slot. */
#define RANK(p) ((p) % MEMBERS)
#define INDEX(p) ((p) / MEMBERS + 1)
#define BEFORE(p) (BIT(p) - 1)

byte sent;                       /* the positions that hold data; the others are empty */

/* Per server. */
byte logs[MEMBERS * MEMBERS];    /* the last index of each sender in a member's log */
byte vectors[SERVERS * MEMBERS]; /* the last index of each sender that its state has applied */
byte next[SERVERS];              /* the position after the last slot that its state has applied */
byte tree[SERVERS];              /* the positions that its state has applied; only the checks read this */

#define LOG(s, rank) logs[(s) * MEMBERS + (rank)]
#define APPLIED(s, rank) vectors[(s) * MEMBERS + (rank)]

/* The ballot. */
byte phase;
byte promises;
byte trim[MEMBERS];
bool isRestore;                  /* whether the base is the newest state, instead of the logs */
byte staged;
byte serving;

hidden byte i, k, ahead, newest, base, logged, dropped, diverged, needless, goal;

#define COVERS(p) (INDEX(p) <= trim[RANK(p)])
#define REACHES(s, rank) (APPLIED(s, (rank) % MEMBERS) <= trim[(rank) % MEMBERS])
#define IS_WITHIN(s) (REACHES(s, 0) && REACHES(s, 1) && REACHES(s, 2)) /* of two members, one is checked twice */
#define LAST_SLOT_IS_WITHIN(s) (next[s] == 0 || COVERS(next[s] - 1))
#define IS_HIDDEN_BY_HOLE(s) (LAST_SLOT_IS_WITHIN(s) && !IS_WITHIN(s))

#ifdef BUG_CHOOSES_BY_LAST_SLOT
#define IS_AHEAD(s) !LAST_SLOT_IS_WITHIN(s)
#else
#define IS_AHEAD(s) !IS_WITHIN(s)
#endif

#ifdef BUG_JOINS_BY_LAST_SLOT
#define KEEPS_STATE(s) LAST_SLOT_IS_WITHIN(s)
#else
#define KEEPS_STATE(s) IS_WITHIN(s)
#endif

#ifdef BUG_RESTORE_IGNORES_PROMISE
#define CHOOSES_AGAIN !isRestore
#else
#define CHOOSES_AGAIN true
#endif

inline reach(condition) {
    goal = condition;
    assert(goal == 0)
}

inline findBase() {
    base = 0;
    for (i : 0 .. POSITIONS - 1) {
        base = base | (COVERS(i) -> sent & BIT(i) : 0)
    }
    skip
}

inline discardChoice() {
    phase = GATHER;
    staged = 0;
    isRestore = false;
    for (k : 0 .. MEMBERS - 1) {
        trim[k] = 0
    }
    skip
}

/* Until the proposal, each promise makes the coordinator choose again. */
inline promise(s) {
#ifdef GOAL_PROMISE_OUTDATES_RESTORE
    reach(isRestore && !IS_WITHIN(s));
#endif
    promises = promises | BIT(s);
    if
    :: CHOOSES_AGAIN -> discardChoice()
    :: else
    fi
}

/* The base is the prefix that the newest reported state has applied. */
inline takeNewestState() {
#ifdef GOAL_HOLE_FILLED
    reach(ahead == BIT(2) && IS_HIDDEN_BY_HOLE(2));
#endif
    isRestore = true;
    for (k : 0 .. MEMBERS - 1) {
        trim[k] = (newest + MEMBERS - 1 - k) / MEMBERS
    }
    skip
}

/*
 * The trim is the furthest that any reported log has of each sender. A state beyond it proves that a disk is outdated. The restart
 * then waits for the missing members, but not for a missing standby.
 */
inline choose() {
    for (i : 0 .. MEMBERS - 1) {
        for (k : 0 .. MEMBERS - 1) {
            trim[k] = (IN(i, promises) -> MAX(trim[k], LOG(i, k)) : trim[k])
        }
    }
    ahead = 0;
    newest = 0;
    for (i : 0 .. VOTERS - 1) {
        ahead = ahead | (IN(i, promises) && IS_AHEAD(i) -> BIT(i) : 0);
        newest = (IN(i, promises) -> MAX(newest, next[i]) : newest)
    }
    phase = STAGE;
    if
    :: ahead == 0
    :: ahead != 0 && (promises & ALL_MEMBERS) == ALL_MEMBERS -> takeNewestState()
    :: else -> discardChoice()
    fi
}

/* The base must have what each promising voter has applied, and its log up to the first hole, which may all be acknowledged. */
inline checkKeeps(s) {
    logged = 0;
    for (k : 0 .. POSITIONS - 1) {
        if
        :: s < MEMBERS && logged == (sent & BEFORE(k)) && INDEX(k) <= LOG(s, RANK(k)) -> logged = logged | (sent & BIT(k))
        :: else
        fi
    }
    dropped = IN(s, promises) && ((tree[s] | logged) & ~base) != 0;
    assert(dropped == 0)
}

inline propose() {
    findBase();
    for (i : 0 .. VOTERS - 1) {
        checkKeeps(i)
    }
    phase = DECIDED;
    promises = 0; /* merges states */
    staged = 0
}

/* A state goes on after its last slot. It never returns to one that it has skipped. */
inline serve(s) {
    findBase();
    tree[s] = tree[s] | (base & ~BEFORE(next[s]));
    serving = serving | BIT(s);
    for (i : 0 .. SERVERS - 1) {
        diverged = IN(i, serving) && tree[i] != tree[s];
        assert(diverged == 0)
    }
    skip
}

/* The server belongs to another history, and rejoins empty. It does so only if it has a write that the base lacks. */
inline moveAside(s) {
#ifdef GOAL_HOLE_MOVES_DATA_ASIDE
    reach(IS_HIDDEN_BY_HOLE(s));
#endif
    findBase();
    needless = (tree[s] & ~base) == 0;
    assert(needless == 0);
    tree[s] = 0;
    next[s] = 0;
    for (k : 0 .. MEMBERS - 1) {
        APPLIED(s, k) = 0
    }
    skip
}

/* A voter need not have promised to be staged. Any server may learn of the view once it is decided. */
proctype server(byte s) {
end:
    do
    :: d_step { phase != DECIDED && s < VOTERS && !IN(s, promises) -> promise(s) }
    :: d_step { phase == STAGE && s < VOTERS && KEEPS_STATE(s) -> staged = staged | BIT(s) }
    :: d_step { phase == DECIDED && !IN(s, serving) && KEEPS_STATE(s) -> serve(s) }
    :: d_step { phase == DECIDED && !IN(s, serving) && !KEEPS_STATE(s) -> moveAside(s) }
    od
}

proctype coordinator() {
end:
    do
    :: d_step { phase == GATHER && IS_MAJORITY(promises) -> choose() }
    :: d_step { phase == STAGE && IS_MAJORITY(staged) -> propose() }
    od
}

/* Each position is empty or holds a slot. A log that lacks a slot lacks its sender's later ones, and a state lacks all later ones. */
init {
    byte p, s;
    byte logsEnded[MEMBERS];     /* per sender, the members whose logs lack one of its slots */
    atomic {
        for (p : 0 .. POSITIONS - 1) {
            if
            :: skip
            :: for (s : 0 .. MEMBERS - 1) {
                    if
                    :: !IN(s, logsEnded[RANK(p)]) -> LOG(s, RANK(p)) = INDEX(p)
                    :: logsEnded[RANK(p)] = logsEnded[RANK(p)] | BIT(s)
                    fi
                }
                for (s : 0 .. SERVERS - 1) {
                    if
                    :: tree[s] == sent -> tree[s] = sent | BIT(p); next[s] = p + 1; APPLIED(s, RANK(p)) = INDEX(p)
                    :: skip
                    fi
                }
                sent = sent | BIT(p)
            fi
        }
        for (s : 0 .. SERVERS - 1) {
            run server(s)
        }
        run coordinator()
    }
}
