/// Enforces this store's share of each tenant's quota. Start with
/// [dev.cairn.server.quota.TenantLimiter].
@NullMarked
package dev.cairn.server.quota;

import org.jspecify.annotations.NullMarked;
