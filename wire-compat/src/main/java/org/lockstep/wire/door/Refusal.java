package org.lockstep.wire.door;

/** Why a client was refused or cut off. Each kind has one name, in the log and as a metric: ZooKeeper's, where it has one. */
public enum Refusal {
    CONNECTION_LIMIT("connection_rejected", "connections",
            "Rejected by `maxClientCnxns`, `maxCnxns` or `connection_throttle_tokens`"),
    OPEN_FILES("lockstep_refused_open_files_total", "connections",
            "Refused: too many [open files](admin-interfaces.md#open-files)"),
    DROPPED("connection_drop_count", "connections", "Closed by the client or the network; not logged"),
    NOT_SERVING("cnxn_closed_without_zk_server_running", "connections",
            "Refused: not serving, or read-only"),
    SILENT("sessionless_connections_expired", "connections", "Closed: no session within `nio.sessionlessCnxnTimeout`"),
    TLS("unsuccessful_handshake", "connections", "TLS handshake failed, or plaintext on a TLS port"),
    THROTTLED("throttled_ops", "requests", "Exceeded `throttled_op_wait_time`"),
    STALE("stale_requests_dropped", "requests", "Held by `request_throttle_max_requests` until disconnect or session timeout"),
    LARGE_REQUEST("large_requests_rejected", "requests", "Exceeded `largeRequestMaxBytes`; the connection is closed"),
    FRAME_SIZE("lockstep_refused_frame_size_total", "connections", "Closed: request larger than `jute.maxbuffer`"),
    MALFORMED("lockstep_refused_malformed_total", "connections", "Closed: malformed handshake or unknown request"),
    UNFINISHED_INPUT("lockstep_refused_unfinished_input_total", "connections",
            "Closed: incomplete requests used too much memory"),
    UNREAD_OUTPUT("lockstep_refused_unread_output_total", "connections", "Closed: too many unread replies"),
    CLIENT_AHEAD("lockstep_refused_client_ahead_total", "connections",
            "Refused: the client has seen a later zxid"),
    LOST_WRITES("lockstep_refused_lost_writes_total", "connections",
            "Session expired: its client saw a lost write"),
    SESSION_PASSWORD("lockstep_refused_session_password_total", "connections", "Refused: wrong session password"),
    SESSION_GONE("lockstep_refused_session_gone_total", "connections",
            "Closed: the session ended, moved or could not be created"),
    READ_TIMEOUT("lockstep_refused_read_timeout_total", "connections",
            "Closed: a read timed out waiting for other servers' writes"),
    PROVIDER("lockstep_refused_provider_total", "connections", "Closed: an authentication provider gave no decision"),
    UNAUTHENTICATED("lockstep_refused_unauthenticated_total", "requests", "Rejected: the server requires authentication"),
    REQUEST_LIMIT("lockstep_refused_request_limit_total", "requests",
            "Exceeded `maxAclEntries`, `ephemeralBytes`, the size of a recursive removal, or a limit on new quotas"),
    DISK_LOW("lockstep_refused_disk_low_total", "requests", "Rejected: the disk is nearly full"),
    QUOTA("lockstep_refused_quota_total", "requests", "Exceeded a hard quota; logged per quota"),
    READ_ONLY("lockstep_refused_read_only_total", "requests", "Writes sent to a read-only server"),
    WATCHES("lockstep_refused_watches_total", "requests", "Exceeded `watchBytes`"),
    ANSWER_SIZE("lockstep_refused_answer_size_total", "requests", "Rejected: the reply would be too large"),
    INTERNAL_ERROR("lockstep_refused_internal_error_total", "connections", "Closed after an internal server error");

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
