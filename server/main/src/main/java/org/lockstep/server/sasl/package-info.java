/** How clients prove by SASL who they are: with a password (DIGEST-MD5) or by Kerberos (GSSAPI). */
package org.lockstep.server.sasl;
