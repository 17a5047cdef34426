/// What PD provides besides placement: timestamps, an etcd store, keyspaces, resource groups,
/// garbage collection and the state of log backup.
@NullMarked
package dev.cairn.pd.service;

import org.jspecify.annotations.NullMarked;
