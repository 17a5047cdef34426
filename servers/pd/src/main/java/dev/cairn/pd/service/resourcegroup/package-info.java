/// Rate limits: resource groups, which clients enforce, and quotas, which stores enforce. PD
/// divides the rate of each among those that enforce it.
@NullMarked
package dev.cairn.pd.service.resourcegroup;

import org.jspecify.annotations.NullMarked;
