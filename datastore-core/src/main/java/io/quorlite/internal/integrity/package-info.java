/**
 * Detects whether members' data has diverged, and which member is wrong. Does no I/O.
 *
 * <p>Each member keeps a <em>running hash</em> of everything that it has applied, and reports its values at some log
 * indexes to the leader. Equal running hashes prove that two members applied the same changes. They do not prove that
 * the stored data is equal, because a wrong row affects the hash only when it is used. A member can therefore install a
 * snapshot with a wrong row long before any hash differs, and it then agrees with the sender whether or not the sender
 * is right. So a majority alone proves nothing.
 *
 * <h2>Witnesses</h2>
 *
 * <p>Each member also has a <em>content hash</em> of everything that it stores. If <b>all voters</b> have the same
 * content hash at one log index, then either no member had a hidden error there or all had the same one, and earlier
 * snapshots no longer matter. Each member records the set of members that matched, including learners, and keeps the
 * largest such set. It discards the set when its database is replaced or reopened, because the data may have changed in
 * the meantime.
 *
 * <p>A voter is a <em>witness</em> against a member if its set contains that member and all current voters. Witnesses
 * started from equal data and applied the log independently, so a single fault cannot make two of them wrong.
 *
 * <h2>Outcomes</h2>
 *
 * <ul>
 *   <li>If a majority of the voters (at least two) are witnesses and agree, a member that differs from them has
 *       diverged. It stops serving and installs a snapshot; a leader transfers leadership first. Until then it reports
 *       no hashes, so that no member is compared with it, and it remembers this state across restarts.
 *   <li>If members differ and there is no such majority, no data is replaced. An alarm is raised, writes are rejected,
 *       and an operator decides. Examples are a single voter and its learner, two voters, two against two, and a member
 *       that has had no content comparison since it installed a snapshot or opened its database.
 * </ul>
 *
 * <h2>Special cases</h2>
 *
 * <ul>
 *   <li>A lagging member is compared at an index that both members know. Entries that it has not applied are not
 *       considered.
 *   <li>A hash report stays valid for the data that the member had then. A verdict from a deposed leader or a late
 *       response is therefore still correct for that data, and a member whose data has since been replaced ignores it.
 *   <li>A new leader judges no member until that member has reported its hashes.
 *   <li>A joining member is in no recorded set. It is not a witness, and there is no witness against it, until all
 *       members have been compared again.
 *   <li>A restore replaces the data of all members at once, so all of them start over.
 *   <li>SQL databases are not covered. Members compare the results of each SQL transaction instead.
 * </ul>
 */
@NullMarked
package io.quorlite.internal.integrity;

import org.jspecify.annotations.NullMarked;
