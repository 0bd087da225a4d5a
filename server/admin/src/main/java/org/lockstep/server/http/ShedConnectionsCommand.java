package org.lockstep.server.http;

import java.io.IOException;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.admin.Facts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes a random share of the client connections, so that their sessions spread over the ensemble again. */
@NullMarked
final class ShedConnectionsCommand implements Command.Work {
    private static final Logger LOG = LoggerFactory.getLogger(ShedConnectionsCommand.class);
    private static final String FIELD = "percentage";

    @Override
    public @Nullable Map<String, Object> answer(Facts facts, Query query) {
        if (!query.isPost()) {
            return SnapshotCommand.failed(405, "Use POST, with a body such as {\"percentage\": 25}");
        }
        if (query.body() == null) {
            return SnapshotCommand.failed(400, "Request body is required");
        }
        Object request;
        try {
            request = Json.parse(query.body().readAllBytes());
        } catch (IOException e) {
            return SnapshotCommand.failed(400, "Invalid JSON or failed to read request body: " + e.getMessage());
        }
        if (!(request instanceof Map<?, ?> fields) || !fields.containsKey(FIELD)) {
            return SnapshotCommand.failed(400, "Missing required field: " + FIELD);
        }
        double requested = numberOf(fields.get(FIELD));
        if (!(requested >= 0 && requested <= 100)) {
            return SnapshotCommand.failed(400, "Percentage must be between 0 and 100");
        }
        int percentage = (int) requested;
        Integer shed = facts.ask(server -> server.shedConnections(percentage));
        if (shed == null) {
            return null;
        }
        LOG.info(
                "Shedding {} connections ({}%) at the request of {}",
                shed, percentage, query.from().address());
        Map<String, Object> response = new LinkedHashMap<>();
        response.put("connections_shed", shed);
        response.put("percentage_requested", percentage);
        return response;
    }

    /** Like ZooKeeper, accepts a number in quotes. Returns NaN for anything that is not a number. */
    private static double numberOf(@Nullable Object value) {
        try {
            return new BigDecimal(String.valueOf(value).trim()).doubleValue();
        } catch (NumberFormatException e) {
            return Double.NaN;
        }
    }
}
