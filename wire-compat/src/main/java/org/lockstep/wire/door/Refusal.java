package org.lockstep.wire.door;

/** Why a client was refused or cut off. Each kind has one name, in the log and as a metric: ZooKeeper's, where it has one. */
public enum Refusal {
    CONNECTION_LIMIT("connection_rejected", "connections",
            "closed because of `maxClientCnxns`, `maxCnxns` or `connection_throttle_tokens`"),
    DROPPED("connection_drop_count", "connections", "ended by the client or the network, not by this server; not in the log"),
    NOT_SERVING("cnxn_closed_without_zk_server_running", "connections",
            "asked for a session that this server cannot give now: it is in no view, or can only be read"),
    SILENT("sessionless_connections_expired", "connections", "had no session after `nio.sessionlessCnxnTimeout`"),
    TLS("unsuccessful_handshake", "connections", "TLS failed, or was not spoken where it must be"),
    THROTTLED("throttled_ops", "requests", "had waited for longer than `throttled_op_wait_time`"),
    STALE("stale_requests_dropped", "requests",
            "waited for `request_throttle_max_requests` until their connection ended, or for their session's timeout"),
    LARGE_REQUEST("large_requests_rejected", "requests", "above `largeRequestMaxBytes`; their connection is closed"),
    FRAME_SIZE("lockstep_refused_frame_size_total", "connections", "announced a request above `jute.maxbuffer`"),
    MALFORMED("lockstep_refused_malformed_total", "connections", "sent what is no handshake, or no known request"),
    UNFINISHED_INPUT("lockstep_refused_unfinished_input_total", "connections",
            "closed as too much had come of requests that were not whole"),
    UNREAD_OUTPUT("lockstep_refused_unread_output_total", "connections",
            "closed as too much waited for a client that does not read"),
    CLIENT_AHEAD("lockstep_refused_client_ahead_total", "connections", "had seen a zxid that this server does not have"),
    SESSION_PASSWORD("lockstep_refused_session_password_total", "connections", "asked for a session with a wrong password"),
    SESSION_GONE("lockstep_refused_session_gone_total", "connections",
            "their session has ended, has moved elsewhere, or could not be made"),
    READ_TIMEOUT("lockstep_refused_read_timeout_total", "connections",
            "closed as a read could wait no longer for the writes of other servers"),
    PROVIDER("lockstep_refused_provider_total", "connections", "closed as an authentication provider did not decide"),
    UNAUTHENTICATED("lockstep_refused_unauthenticated_total", "requests",
            "came without the authentication that this server demands"),
    REQUEST_LIMIT("lockstep_refused_request_limit_total", "requests",
            "above `maxAclEntries` or `ephemeralBytes`, or too many quotas at once"),
    DISK_LOW("lockstep_refused_disk_low_total", "requests", "would have added to a disk that is nearly full"),
    QUOTA("lockstep_refused_quota_total", "requests", "above a hard quota; the log has its own line for each quota"),
    READ_ONLY("lockstep_refused_read_only_total", "requests", "writes to a server that can only be read"),
    WATCHES("lockstep_refused_watches_total", "requests", "found no room for a watch in `watchBytes`"),
    ANSWER_SIZE("lockstep_refused_answer_size_total", "requests", "their answer was too large for this server"),
    INTERNAL_ERROR("lockstep_refused_internal_error_total", "connections", "closed after an error in this server");

    private final String figure;
    private final String unit;
    private final String meaning;

    Refusal(String figure, String unit, String meaning) {
        this.figure = figure;
        this.unit = unit;
        this.meaning = meaning;
    }

    /** The name of its counter. */
    public String figure() {
        return figure;
    }

    /** What is counted. */
    public String unit() {
        return unit;
    }

    /** For operators: one line of Markdown. */
    public String meaning() {
        return meaning;
    }
}
