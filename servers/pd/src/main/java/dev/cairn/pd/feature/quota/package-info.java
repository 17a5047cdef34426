/// Rate limits: resource groups, which clients enforce, and quotas, which stores enforce. PD
/// divides the rate of each among those that enforce it.
@NullMarked
package dev.cairn.pd.feature.quota;

import org.jspecify.annotations.NullMarked;
