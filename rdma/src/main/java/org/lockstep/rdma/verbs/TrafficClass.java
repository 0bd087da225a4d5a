package org.lockstep.rdma.verbs;

import com.ibm.disni.verbs.RdmaCmId;
import com.ibm.disni.verbs.impl.NatCmaIdPrivate;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** Sets the traffic class (type of service) of a connection through the bridge, since DiSNI has no call for it. */
@NullMarked
final class TrafficClass {
    private TrafficClass() {}

    /**
     * Must be called before the id listens or resolves its route. Does nothing for
     * {@link QueuePairOptions#SYSTEM_TRAFFIC_CLASS}.
     */
    static void apply(RdmaCmId id, int trafficClass) throws IOException {
        if (trafficClass == QueuePairOptions.SYSTEM_TRAFFIC_CLASS) {
            return;
        }
        try {
            set(((NatCmaIdPrivate) id).getObjId(), trafficClass);
        } catch (UnsatisfiedLinkError e) {
            throw new RdmaUnavailableException(
                    "the RDMA bridge is too old for rdma.trafficClass: rebuild the file that -D" + Bridge.FILE_PROPERTY
                            + " names",
                    e);
        }
    }

    private static native void set(long id, int trafficClass) throws IOException;
}
