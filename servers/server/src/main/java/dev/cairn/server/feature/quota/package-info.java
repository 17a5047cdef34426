/// Enforces this store's share of each tenant's quota. Start with
/// [dev.cairn.server.feature.quota.QuotaExtension].
@NullMarked
package dev.cairn.server.feature.quota;

import org.jspecify.annotations.NullMarked;
