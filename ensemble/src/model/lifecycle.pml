/* How a process comes into a view and out of it: stage, install, be excluded, crash. Included by lockstep.pml. */

/* The source is the coordinator if it is a survivor, and otherwise the first survivor. */
#ifdef BUG_LATE_COORDINATOR_IS_SOURCE
#define SOURCE(b, survivors) (IN(COORDINATOR(b), live) -> COORDINATOR(b) : FIRST_OF(survivors))
#else
#define SOURCE(b, survivors) (IN(COORDINATOR(b), survivors) -> COORDINATOR(b) : FIRST_OF(survivors))
#endif
#define FIRST_OF(mask) (IN(0, mask) -> 0 : (IN(1, mask) -> 1 : 2))

inline stage(v, b, m) {
#if LATE_COORDINATOR
    c = SOURCE(b, fromLog[VB(v, b)]);
    for (k : 0 .. 2) {
        assert(installed[c] != v || logged[CELL(c, k)] >= trim[VBM(v, b, k)])
    }
#endif
#ifdef BUG_STAGING_REPLACES
    staged[VM(v, m)] = BIT(b);
#else
    staged[VM(v, m)] = staged[VM(v, m)] | BIT(b); /* earlier proposals stay staged (rule 6) */
#endif
#ifdef BUG_TRANSFERS_DELIVERED_PART
    for (k : 0 .. 2) {
        for (x : 1 .. INDEXES) {
            if
            :: DATA(v, x, k) && x <= trim[VBM(v, b, k)] && PLACE(x, k) >= delivered[v] -> stagedPart[m] = stagedPart[m] | BIT(b)
            :: else
            fi
        }
    }
#endif
    allStaged(v, b)
}

/* The decision is heard: whoever it names and can have the base installs it; a live member it does not name is excluded. */
inline learn(v, m) {
    if
    :: IN(m, members[VB(v, decided[v])]) && (!IN(m, live) || IN(m, named[VB(v, decided[v])])) ->
        checkLog(v, decided[v], m);
#ifdef BUG_KEEPS_SLOTS_ABOVE_TRIM
        for (k : 0 .. 2) {
            assert(IN(value[VB(v, decided[v])], staged[VM(v, m)]) || logged[CELL(m, k)] <= trim[VBM(v, decided[v], k)])
        }
#endif
        installed[m] = v + 1;
        live = (live & (ALL - BIT(m))) | (BIT(m) & named[VB(v, decided[v])]);
        clearLog(m);
        giveUp(m, v);
        forgetMemory(m);
        at[m] = v + 1;
        for (k : 0 .. (VIEWS - 1)) {
            staged[VM(k, m)] = 0
        }
    :: else ->
        if
        :: IN(m, live) -> gone(m) /* comes back as another incarnation, which may have to hear of the decision again */
        :: else -> giveUp(m, v); at[m] = v + 1
        fi
    fi
}

inline clearLog(m) {
    for (k : 0 .. 2) {
        logged[CELL(m, k)] = 0
    }
}

inline forgetMemory(m) {
    for (k : 0 .. 2) {
        known[CELL(m, k)] = 0;
        received[CELL(m, k)] = 0
    }
}

/* The incarnation ends; the disk stays. A live member has stored a promise of the first round only if it has accepted. */
inline gone(m) {
#if FIRST_ROUND
    if
    :: IN(m, live) && promised[VM(at[m], m)] <= FIRST_ROUND -> promised[VM(at[m], m)] = accepted[VM(at[m], m)]
    :: else
    fi;
#endif
    live = live & (ALL - BIT(m));
    forgetMemory(m);
    for (w : 0 .. (VIEWS - 1)) {
        giveUp(m, w);
        for (u : 1 .. BALLOTS) {
            voteHere[VB(w, u)] = voteHere[VB(w, u)] & (ALL - BIT(m));
            named[VB(w, u)] = named[VB(w, u)] & (ALL - BIT(m))
        }
    }
}

/* Own attempts end; what was sent to be accepted is on its way. */
inline giveUp(m, v) {
    for (u : 1 .. BALLOTS) {
        if
        :: COORDINATOR(u) == m && (phase[VB(v, u)] == GATHER || phase[VB(v, u)] == STAGE || phase[VB(v, u)] == MEND) ->
            phase[VB(v, u)] = OVER;
            forgetVotes(v, u);
            forgetValue(v, u)
        :: else
        fi
    }
}

inline forgetValue(v, b) {
    value[VB(v, b)] = 0;
    members[VB(v, b)] = 0;
    named[VB(v, b)] = 0;
    fromLog[VB(v, b)] = 0;
    for (i : 0 .. LAST) {
        trim[VBM(v, b, i)] = 0
    }
}

inline crash(m) {
    gone(m);
#ifdef BUG_PROMISE_NOT_STORED
    promised[VM(at[m], m)] = accepted[VM(at[m], m)];
#endif
#ifdef BUG_ACCEPT_NOT_STORED
    accepted[VM(at[m], m)] = 0;
#endif
#ifdef BUG_VOTES_FORGOTTEN
    promised[VM(at[m], m)] = 0;
    accepted[VM(at[m], m)] = 0;
#endif
    if
    :: promised[VM(at[m], m)] == 0 -> at[m] = (installed[m] == 255 -> 0 : installed[m])
    :: else
    fi
}

/* The last slot of k in the log of m is gone: what m can vouch for ends at the one before. */
inline shorten(m, k) {
    do
    :: logged[CELL(m, k)]--;
        if
        :: logged[CELL(m, k)] == 0 || DATA(V, logged[CELL(m, k)], k) -> break
        :: else
        fi
    od
}

#ifdef FLUSHED_LATER
/* The machine of a dead process lost its power: of each sender, any end of what was not on the medium is gone. */
inline forget(m, sender) {
    shorten(m, sender);
    forgot = forgot | BIT(m)
}
#endif

#if DAMAGE
inline tear(m, sender) {
    shorten(m, sender);
    damaged = BIT(m)
}

inline breakLog(m) {
    clearLog(m);
#ifndef BUG_DAMAGE_TAKEN_FOR_END
    installed[m] = 255;
#endif
    damaged = BIT(m)
}
#endif
