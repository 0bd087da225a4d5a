package org.lockstep.server.sasl;

import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.RealmCallback;

/** Answers what the JDK's mechanisms want to know about one client. */
final class ClientCheck implements CallbackHandler {
    private final Map<String, String> passwords;
    private final ClientNames names;
    private String user;

    ClientCheck(Map<String, String> passwords, ClientNames names) {
        this.passwords = passwords;
        this.names = names;
    }

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
                user = name.getDefaultName();
                name.setName(user);
            } else if (callback instanceof PasswordCallback password) {
                String known = user == null ? null : passwords.get(user);
                password.setPassword(known == null ? null : known.toCharArray()); // null: nobody of that name
            } else if (callback instanceof RealmCallback realm) {
                realm.setText(realm.getDefaultText());
            } else if (callback instanceof AuthorizeCallback authorize) {
                authorize(authorize);
            } else {
                throw new UnsupportedCallbackException(callback);
            }
        }
    }

    /** Everybody is who he has proven to be, whatever else he asks to be taken for. */
    private void authorize(AuthorizeCallback authorize) {
        String name = names.of(authorize.getAuthenticationID());
        authorize.setAuthorized(name != null);
        authorize.setAuthorizedID(name);
    }
}
