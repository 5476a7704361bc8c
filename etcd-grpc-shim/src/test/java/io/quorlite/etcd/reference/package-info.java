/** Support for running a real etcd as the reference that this store is compared with. */
package io.quorlite.etcd.reference;
