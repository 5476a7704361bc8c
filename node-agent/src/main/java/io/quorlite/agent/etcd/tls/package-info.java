/** TLS with certificates from files that the launcher manages, verified by etcd's rules. */
@NullMarked
package io.quorlite.agent.etcd.tls;

import org.jspecify.annotations.NullMarked;
