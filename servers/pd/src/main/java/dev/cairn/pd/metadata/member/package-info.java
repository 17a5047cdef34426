/// PD's members: their ids, names and URLs, the cluster id, and how they find each other
/// ([dev.cairn.pd.member.PeerLocator]).
@NullMarked
package dev.cairn.pd.member;

import org.jspecify.annotations.NullMarked;
