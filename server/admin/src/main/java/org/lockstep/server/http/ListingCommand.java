package org.lockstep.server.http;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.admin.Facts;

/** Makes commands whose JSON is written while the client reads it, because it may not fit in memory. */
@NullMarked
final class ListingCommand {
    /** Writes the fields that precede {@code command} and {@code error}. */
    interface Fields {
        void write(Facts facts, Query query, JsonGenerator json) throws IOException;
    }

    private ListingCommand() {}

    static Command of(Fields fields, String... names) {
        return new Command(
                List.of(names),
                Command.Need.SERVING,
                (facts, query) -> Map.of(Download.FIELD, new Listing(names[0], fields, facts, query)));
    }

    private record Listing(String name, Fields fields, Facts facts, Query query) implements Download {
        @Override
        public boolean isListing() {
            return true;
        }

        @Override
        public String type() {
            return "application/json";
        }

        @Override
        public long length() {
            return -1;
        }

        @Override
        public Map<String, String> headers() {
            return Map.of("Cache-Control", "no-store", "X-Content-Type-Options", "nosniff");
        }

        /**
         * The generator is not closed: after a failure, that would complete the JSON and hide that entries are missing.
         */
        @Override
        public void writeTo(OutputStream out) throws IOException {
            JsonGenerator json = Json.generator(out);
            json.writeStartObject();
            fields.write(facts, query, json);
            json.writeStringField("command", name);
            json.writeNullField("error");
            json.writeEndObject();
            json.flush();
        }

        @Override
        public void close() {}
    }
}
