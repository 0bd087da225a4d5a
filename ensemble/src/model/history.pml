/*
 * Histories. The disks of any of three voters can be put back to older copies. They forget their promises and
 * acceptances, so one view id can be decided twice, and the decided views form a tree. Servers cannot see that tree: they compare
 * only the histories that their views name.
 *
 * A view is named after the ballot that first proposed it, and a history after the view that began it. View 0 is the first one.
 * Ballots start in any order. As in lockstep.pml, a message may be received at any later time, or never.
 *
 * These abstractions only add behaviours:
 * - Any proposal may begin a new history. That covers ordinary crashes, and voters that are outside the view.
 * - A copy may hold any decided view, and every server counts as serving.
 *
 * There are no slots, and the voters never change. A server that counts conflicts knows the others' current views.
 *
 * The rules are numbered as in docs/internals/protocol.md.
 */

#ifndef BALLOTS    /* attempts to decide a view, over all view ids */
#define BALLOTS 3
#endif
#ifndef RESTORES   /* of one disk each */
#define RESTORES 2
#endif

#define ALL 7
#define MAJORITY 2
#define BIT(n) (1 << (n))
#define IN(n, mask) (((mask) >> (n)) & 1)
#define SIZE(mask) (IN(0, mask) + IN(1, mask) + IN(2, mask))
#define MIN(x, y) ((x) < (y) -> (x) : (y))

/* Per server, on its disk. The ballots are those for the successor of its view; 0 is none. */
byte at[3];                    /* the last decided view that it knows */
byte promised[3];
byte accepted[3];

/* Per ballot, from 1. */
byte base[BALLOTS + 1];        /* the view that needs a successor */
byte promises[BALLOTS + 1];
byte witnesses[BALLOTS + 1];   /* how many of those count towards keeping the history */
byte highest[BALLOTS + 1];     /* the highest ballot that one of them had accepted */
byte value[BALLOTS + 1];       /* the proposed view */
byte acceptors[BALLOTS + 1];

/* Per view. */
byte id[BALLOTS + 1];
byte histories[(BALLOTS + 1) * (BALLOTS + 1)];
byte live[BALLOTS + 1];        /* the servers that still run the process which the view names */
byte ancestors[BALLOTS + 1];   /* with the view itself; only the checks read this */

byte decided = 1;              /* a set of views */
byte proposals;
byte restores;

hidden byte i, strayed, overruled, divided, goal;

#define HISTORY(v, viewId) histories[(v) * (BALLOTS + 1) + (viewId)]
#define CONFLICT(v, w) (HISTORY(v, MIN(id[v], id[w])) != HISTORY(w, MIN(id[v], id[w])))
#define CONFLICTS(s) (CONFLICT(at[s], at[0]) + CONFLICT(at[s], at[1]) + CONFLICT(at[s], at[2]))
#define DESCENDS(v, from) IN(from, ancestors[v])
#define HOLDERS(v) (DESCENDS(at[0], v) + DESCENDS(at[1], v) + DESCENDS(at[2], v))

#ifdef BUG_CONFLICTS_IGNORED
#define LISTENS(s, v) true
#else
#define LISTENS(s, v) !CONFLICT(at[s], v)
#endif
#define CAN_VOTE(s, b) (id[at[s]] == id[base[b]] && LISTENS(s, base[b]))

/*
 * A live member has forgotten nothing, and only its first promise counts. So at most one proposed successor of a view keeps its
 * history. If two did, a restored disk could help to decide the one that had lost, and nobody could tell them apart.
 */
#ifdef BUG_RIVALS_SHARE_HISTORY
#define IS_WITNESS(s) IN(s, live[at[s]])
#else
#define IS_WITNESS(s) (IN(s, live[at[s]]) && promised[s] == 0)
#endif

#ifdef BUG_ONE_SURVIVOR_KEEPS_HISTORY
#define WITNESSES_NEEDED 1
#else
#define WITNESSES_NEEDED MAJORITY
#endif

#ifdef BUG_YIELDS_TO_ONE_SERVER
#define CONFLICTS_NEEDED 1
#else
#define CONFLICTS_NEEDED MAJORITY
#endif

/* A server acts only on messages about its own view or a descendant. */
inline checkDescends(v, s) {
    strayed = !DESCENDS(v, at[s]);
    assert(strayed == 0)
}

inline promise(s, b) {
    checkDescends(base[b], s);
    promises[b] = promises[b] | BIT(s);
    witnesses[b] = witnesses[b] + IS_WITNESS(s);
    highest[b] = (accepted[s] > highest[b] -> accepted[s] : highest[b]);
    promised[s] = b
}

/* Merges states: only a promise reads who is live. */
inline forgetLiveIfDone() {
    proposals++;
    for (i : 0 .. BALLOTS) {
        live[i] = (proposals == BALLOTS -> 0 : live[i])
    }
    skip
}

/* The accepted view with the highest ballot is proposed again (rule 5). */
inline propose(b, keepsHistory) {
    if
#ifndef BUG_REPROPOSAL_BEGINS_HISTORY
    :: highest[b] != 0 -> value[b] = value[highest[b]]
#endif
    :: else ->
        value[b] = b;
        id[b] = id[base[b]] + 1;
        live[b] = ALL;
        ancestors[b] = ancestors[base[b]] | BIT(b);
        for (i : 0 .. BALLOTS) {
            HISTORY(b, i) = (i < id[b] || keepsHistory -> HISTORY(base[b], i) : b)
        }
    fi;
    promises[b] = 0;
    witnesses[b] = 0;
    highest[b] = 0;
    forgetLiveIfDone()
}

/* A majority decides (rule 9). */
inline accept(s, b) {
    checkDescends(base[b], s);
    promised[s] = b;
    accepted[s] = b;
    acceptors[b] = acceptors[b] | BIT(s);
    if
    :: SIZE(acceptors[b]) >= MAJORITY ->
        decided = decided | BIT(value[b]);
        acceptors[b] = ALL /* merges states, and only allows more copies */
    :: else
    fi
}

inline store(s, v, ballot) {
    at[s] = v;
    promised[s] = ballot;
    accepted[s] = ballot
}

inline learn(s, v) {
    checkDescends(v, s);
    store(s, v, 0);
    divided = restores == 0 && CONFLICTS(s) > 0;
    assert(divided == 0)
}

inline replaceDisk(s, v, ballot) {
    for (i : 0 .. BALLOTS) {
        live[i] = live[i] & ~BIT(s)
    }
    store(s, v, ballot)
}

/* A restored disk has forgotten its votes, which defeats rules 2 and 3. */
inline restore(s, v, ballot) {
    restores++;
    replaceDisk(s, v, ballot)
}

/* An empty disk conflicts with nobody, so it may learn any view next. */
inline moveAside(s) {
    overruled = HOLDERS(at[s]) >= MAJORITY;
    assert(overruled == 0);
#ifdef GOAL_NEWER_VIEW_MOVED_ASIDE
    goal = id[at[s]] > id[at[(s + 1) % 3]] && at[(s + 1) % 3] == at[(s + 2) % 3];
    assert(goal == 0);
#endif
    replaceDisk(s, 0, 0)
}

/* The servers are alike, so let 0 and then 1 be those that promise ballot 1. */
#define CAN_PROMISE(s, b) (value[b] == 0 && promised[s] < b && !IN(s, promises[b]) && (b != 1 || s == promises[b]))
#define CAN_RESTORE (restores < RESTORES)

/* One process for each pair of a server s and a ballot b, so that each step is compiled only once. */
proctype steps(byte s; byte b) {
end:
    do
    :: d_step { CAN_PROMISE(s, b) && promises[b] == 0 -> base[b] = at[s]; promise(s, b) }
    :: d_step { CAN_PROMISE(s, b) && promises[b] != 0 && CAN_VOTE(s, b) -> promise(s, b); propose(b, false) }
    :: d_step { CAN_PROMISE(s, b) && promises[b] != 0 && CAN_VOTE(s, b) -> promise(s, b); propose(b, witnesses[b] >= WITNESSES_NEEDED) }
    :: d_step { value[b] != 0 && promised[s] <= b && accepted[s] != b && CAN_VOTE(s, b) -> accept(s, b) }
    :: d_step { IN(b, decided) && b != at[s] && id[b] >= id[at[s]] && LISTENS(s, b) -> learn(s, b) }
    :: d_step { b == 1 && CONFLICTS(s) >= CONFLICTS_NEEDED -> moveAside(s) }
    :: d_step { CAN_RESTORE && b == 1 -> restore(s, 0, 0) }
    :: d_step { CAN_RESTORE && IN(b, decided) -> restore(s, b, 0) }
    :: d_step { CAN_RESTORE && IN(s, acceptors[b]) -> restore(s, base[b], b) }
    od
}

init {
    byte n;
    atomic {
        ancestors[0] = BIT(0);
        live[0] = ALL;
        for (n : 0 .. 3 * BALLOTS - 1) {
            run steps(n % 3, n / 3 + 1)
        }
    }
}
