/// PD's metadata: a small ordered map behind the interfaces [dev.cairn.pd.metadata.kv.MetaView] and
/// [dev.cairn.pd.metadata.kv.MetaStore]. The rest of PD accesses storage only through them, and
/// Raft replicates the map to all members. [dev.cairn.pd.metadata.kv.MetaKeys] lists the keys.
@NullMarked
package dev.cairn.pd.metadata.kv;

import org.jspecify.annotations.NullMarked;
