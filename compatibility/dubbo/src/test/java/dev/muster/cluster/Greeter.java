package dev.muster.cluster;

/**
 * The Dubbo service under test. The empty methods bring it to 56, to test a long metadata value:
 * Dubbo lists them all in one.
 */
public interface Greeter {
  /** Returns a greeting that names the provider. */
  String greet(String guest);

  default void findOrdersOfCustomer() {}

  default void findInvoicesOfCustomer() {}

  default void findPaymentsOfCustomer() {}

  default void findRefundsOfCustomer() {}

  default void findAddressesOfCustomer() {}

  default void findCouponsOfCustomer() {}

  default void findReviewsOfCustomer() {}

  default void findShipmentsOfCustomer() {}

  default void findSubscriptionsOfCustomer() {}

  default void findTicketsOfCustomer() {}

  default void findWishlistsOfCustomer() {}

  default void countOrdersOfCustomer() {}

  default void countInvoicesOfCustomer() {}

  default void countPaymentsOfCustomer() {}

  default void countRefundsOfCustomer() {}

  default void countAddressesOfCustomer() {}

  default void countCouponsOfCustomer() {}

  default void countReviewsOfCustomer() {}

  default void countShipmentsOfCustomer() {}

  default void countSubscriptionsOfCustomer() {}

  default void countTicketsOfCustomer() {}

  default void countWishlistsOfCustomer() {}

  default void createOrdersOfCustomer() {}

  default void createInvoicesOfCustomer() {}

  default void createPaymentsOfCustomer() {}

  default void createRefundsOfCustomer() {}

  default void createAddressesOfCustomer() {}

  default void createCouponsOfCustomer() {}

  default void createReviewsOfCustomer() {}

  default void createShipmentsOfCustomer() {}

  default void createSubscriptionsOfCustomer() {}

  default void createTicketsOfCustomer() {}

  default void createWishlistsOfCustomer() {}

  default void updateOrdersOfCustomer() {}

  default void updateInvoicesOfCustomer() {}

  default void updatePaymentsOfCustomer() {}

  default void updateRefundsOfCustomer() {}

  default void updateAddressesOfCustomer() {}

  default void updateCouponsOfCustomer() {}

  default void updateReviewsOfCustomer() {}

  default void updateShipmentsOfCustomer() {}

  default void updateSubscriptionsOfCustomer() {}

  default void updateTicketsOfCustomer() {}

  default void updateWishlistsOfCustomer() {}

  default void deleteOrdersOfCustomer() {}

  default void deleteInvoicesOfCustomer() {}

  default void deletePaymentsOfCustomer() {}

  default void deleteRefundsOfCustomer() {}

  default void deleteAddressesOfCustomer() {}

  default void deleteCouponsOfCustomer() {}

  default void deleteReviewsOfCustomer() {}

  default void deleteShipmentsOfCustomer() {}

  default void deleteSubscriptionsOfCustomer() {}

  default void deleteTicketsOfCustomer() {}

  default void deleteWishlistsOfCustomer() {}
}
