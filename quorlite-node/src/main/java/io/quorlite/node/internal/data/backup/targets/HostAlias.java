package io.quorlite.node.internal.data.backup.targets;

import java.net.URI;
import java.util.regex.Pattern;

/**
 * Stands in for a host name with an underscore, such as a Compose service, which {@link URI} and the AWS SDK cannot
 * parse. Requests name the host with hyphens instead, and connections go to the real name's addresses. Does no I/O.
 */
record HostAlias(URI original) {
    boolean isNeeded() {
        return original.getHost() == null
                && String.valueOf(original.getRawAuthority()).matches("[\\w.-]*_[\\w.-]*(:\\d+)?");
    }

    /** Returns the URL for the SDK. */
    URI url() {
        String authority = original.getRawAuthority();
        return isNeeded()
                ? URI.create(original.toString().replaceFirst(Pattern.quote(authority), authority.replace('_', '-')))
                : original;
    }

    /** Returns the name to look up for a request's host, which may begin with a bucket's name. */
    String realName(String host) {
        String alias = url().getHost();
        return isNeeded() && host.endsWith(alias)
                ? host.substring(0, host.length() - alias.length())
                        + original.getRawAuthority().substring(0, alias.length())
                : host;
    }
}
