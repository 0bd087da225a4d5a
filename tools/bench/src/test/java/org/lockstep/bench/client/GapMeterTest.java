package org.lockstep.bench.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class GapMeterTest {
    private final GapMeter meter = new GapMeter(0);

    @Test
    void anOutageThatHasNotEndedCounts() {
        meter.acknowledged(10);

        assertEquals(990, meter.takeLongest(1000));
    }

    @Test
    void earlierGapsAreForgottenButAnOpenOneCountsInFull() {
        meter.acknowledged(500);
        assertEquals(500, meter.takeLongest(600));

        meter.acknowledged(700);
        meter.acknowledged(710);

        assertEquals(200, meter.takeLongest(720));
    }

    @Test
    void aWriterThatReportsLateDoesNotLengthenTheNextGap() {
        meter.acknowledged(100);
        meter.takeLongest(100);

        meter.acknowledged(40);
        meter.acknowledged(110);

        assertEquals(10, meter.takeLongest(110));
        assertEquals(3, meter.count());
    }
}
