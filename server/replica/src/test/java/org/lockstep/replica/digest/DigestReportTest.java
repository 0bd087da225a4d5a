package org.lockstep.replica.digest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Map;
import org.junit.jupiter.api.Test;

class DigestReportTest {
    private final DigestReport report = new DigestReport(true, DigestReport.FileStatus.CHECKED, Map.of(1L, -2L));

    @Test
    void survivesEncoding() {
        assertEquals(report, DigestReport.decode(report.encode()));
    }

    @Test
    void aMalformedReportIsIgnored() {
        assertNull(DigestReport.decode(null));
        assertNull(DigestReport.decode(""));
        assertNull(DigestReport.decode(report.encode().substring(1)));
        assertNull(DigestReport.decode("*" + report.encode().substring(1)));
    }
}
