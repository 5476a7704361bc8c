package io.quorlite.systemtests.kubernetes;

import java.util.List;

/** The environment of a scenario: two API servers and their store. */
interface Scenarios {
    ControlPlane plane();

    /** Returns the store's keys with this prefix. */
    List<String> stored(String prefix) throws Exception;
}
