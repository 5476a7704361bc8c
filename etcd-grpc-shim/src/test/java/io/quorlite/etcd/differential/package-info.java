/** Differential tests, which send the same calls to Quorlite and to a real etcd and compare the responses. */
package io.quorlite.etcd.differential;
