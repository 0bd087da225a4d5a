package org.lockstep.state.requests;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.WriteRecord;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.WriteOperation.Effect;

/**
 * Counts the znodes that a multi makes a checkpoint write again with their old data: the parents of what it creates or
 * deletes. Their size does not show in the request.
 */
@NullMarked
final class RewrittenZnodes {
    private RewrittenZnodes() {}

    static int count(JuteReader multi) {
        Set<String> paths = new HashSet<>();
        WriteRecord record = new WriteRecord();
        try {
            while (record.readPart(multi)) {
                Effect effect = record.operation().effect();
                String path = record.decodePath();
                if (path != null && effect.changesParent()) {
                    paths.add(path.substring(0, Math.max(0, path.lastIndexOf('/'))));
                }
            }
        } catch (MalformedRecordException e) {
            return 0; // it changes nothing
        }
        return paths.size();
    }
}
