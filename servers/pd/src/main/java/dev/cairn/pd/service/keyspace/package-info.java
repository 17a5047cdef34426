/// Keyspaces: tenants that share a cluster's Regions and stores but have disjoint keys.
@NullMarked
package dev.cairn.pd.service.keyspace;

import org.jspecify.annotations.NullMarked;
