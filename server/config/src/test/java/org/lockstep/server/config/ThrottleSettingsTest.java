package org.lockstep.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.lockstep.frontend.config.ThrottleConfig;
import org.lockstep.frontend.config.ThrottleConfig.Bucket;

class ThrottleSettingsTest {
    @Test
    void eachKeySetsItsOption() throws ConfigException {
        assertEquals(
                new ThrottleConfig(new Bucket(1000, 100, 900, 10, 0.5, 0.25, 0, 1, 1), 7, true, 200, 500, 1500),
                config(
                        "connection_throttle_tokens=1000",
                        "connection_throttle_fill_time=100",
                        "connection_throttle_fill_count=900",
                        "connection_throttle_freeze_time=10",
                        "connection_throttle_drop_increase=0.5",
                        "connection_throttle_drop_decrease=0.25",
                        "request_throttle_max_requests=7",
                        "request_stale_latency_check=true",
                        "throttled_op_wait_time=200",
                        "largeRequestThreshold=500",
                        "largeRequestMaxBytes=1500"));
    }

    @Test
    void anInvalidProbabilityFallsBackToTheDefault() throws ConfigException {
        for (String wrong : List.of("1.5", "NaN", "often")) {
            assertEquals(
                    config("connection_throttle_drop_increase=0.02"),
                    config("connection_throttle_drop_increase=" + wrong));
        }
    }

    private static ThrottleConfig config(String... lines) throws ConfigException {
        Properties file = new Properties();
        file.putAll(Map.of("dataDir", "target/unused", "clientPort", "0"));
        for (String line : lines) {
            file.setProperty(line.split("=")[0], line.split("=")[1]);
        }
        return ServerConfig.of(file).throttles();
    }
}
