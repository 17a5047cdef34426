/// PD's core services, which the features build on: timestamps, the etcd store, keyspaces, safe
/// points and lock resolution.
@NullMarked
package dev.cairn.pd.service;

import org.jspecify.annotations.NullMarked;
