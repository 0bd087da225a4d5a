package org.lockstep.ensemble.sim;

/** What may go wrong. */
enum Fault {
    KILL_ONE, KILL_ALL, POWER_ONE, POWER_SOME, POWER_ALL, PAUSE, CUT_BOTH_WAYS, CUT_ONE_WAY, BREAK_LINK, CLOCK_JUMP, FULL_DISK,
    FLIPPED_BIT, WIPED_DISK, SLOW_DISK, PLANNED_CHANGE,
    /** All go down and come back soon; one disk has forgotten what it wrote last, or is an older copy, without a sign of it. */
    LYING_DISK,
    /** A small view goes on without the others; then all lose power, and most of those who were in it come back late. */
    LATE_MAJORITY,
    /** No fault, but a request for other voters. */
    OTHER_VOTERS,
    /** A server is restarted with other settings. */
    OTHER_SETTINGS,
    /** A server lives on, but a proxy closes its connections as if it had exited, and accepts no new ones for a while. */
    PROXY_CLOSES,
    /** A server is added as a voter while it is down. Before it is back, another voter's disk is replaced. */
    ABSENT_VOTER,
    /** A server is added as a voter with a copy of a member's disk, which an operator replaces some seconds later. */
    CLONED_VOTER,
    /** A server pauses again and again, each time for less than the failure timeout. */
    STUTTER,
    /** A server takes tens of milliseconds for everything. */
    SLUGGISH,
    /** All links of a server are slow. */
    DISTANT,
    /** All links of a server lose packets, are narrow, or drop large packets. */
    BAD_LINKS,
    /** A server steps out because its disk is low, and may stop following the log. */
    LOW_DISK,
    /** A server asks to leave the view, and is restarted a moment later. */
    PLANNED_STOP,
    /** The servers outside the view are too busy to apply what they are fed. */
    SKIPPED_FEEDS,
    /** Once in the run, some or all disks go back to copies of any age. */
    RESTORED_DISKS,
    /** All servers at once have slow disks, lossy links, starved processors or a blip of the network. */
    SHARED_TROUBLE
}
