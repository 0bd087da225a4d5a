package org.lockstep.rdma.verbs;

/**
 * How a queue pair is made.
 *
 * @param sendsMax writes under way, 2 to 32 768
 * @param receivesMax writes with notice that may come before {@link QueuePair#takeNotices} is called, 1 to 32 768
 * @param inlineBytesMax what is at most so long is handed to the device in the request itself; fewer, down to 0, when the device
 *     cannot do so much
 * @param retries how often the device repeats a packet that is not acknowledged, 0 to 7
 * @param trafficClass the type of service of the connection's packets, 0 to 255, or {@link #SYSTEM_TRAFFIC_CLASS}
 */
public record QueuePairOptions(int sendsMax, int receivesMax, int inlineBytesMax, int retries, int trafficClass) {
    /** Leaves the traffic class to the system. */
    public static final int SYSTEM_TRAFFIC_CLASS = -1;
    public static final int TRAFFIC_CLASS_MAX = 255;
    private static final int QUEUE_MAX = 32_768;
    private static final int RETRIES_MAX = 7;

    /** The defaults. */
    public static final QueuePairOptions DEFAULT = new QueuePairOptions(256, 256, 256, RETRIES_MAX, SYSTEM_TRAFFIC_CLASS);

    public QueuePairOptions {
        if (sendsMax < 2 || sendsMax > QUEUE_MAX || receivesMax < 1 || receivesMax > QUEUE_MAX || inlineBytesMax < 0
                || retries < 0 || retries > RETRIES_MAX || trafficClass < SYSTEM_TRAFFIC_CLASS || trafficClass > TRAFFIC_CLASS_MAX) {
            throw new IllegalArgumentException("invalid queue pair options: " + sendsMax + " sends, " + receivesMax + " receives, "
                    + inlineBytesMax + " bytes inline, " + retries + " retries, traffic class " + trafficClass);
        }
    }

    public QueuePairOptions withTrafficClass(int value) {
        return new QueuePairOptions(sendsMax, receivesMax, inlineBytesMax, retries, value);
    }
}
