/** Evidence for the choice of the Raft library (docs/adr/0001). */
package io.quorlite.engine;
