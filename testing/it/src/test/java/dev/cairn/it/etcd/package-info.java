/// Tests of PD's etcd API: compared with the installed etcd, and driven by the installed `etcdctl`.
@NullMarked
package dev.cairn.it.etcd;

import org.jspecify.annotations.NullMarked;
