package org.lockstep.server.config;

/**
 * What session passwords are made with, besides the session's id.
 *
 * @param file where it was read
 */
public record SessionSecret(String file, String text) {
    /** Says nothing of the secret. */
    @Override
    public String toString() {
        return file;
    }
}
