//! The cities of the simulated world.

use super::{DAY_MS, Dice, HOUR_MS};

#[derive(Debug, PartialEq)]
pub struct City {
    pub country: &'static str,
    pub name: &'static str,
    pub latitude: f64,
    pub longitude: f64,
    utc_offset_hours: i8,
    /// Inhabitants, in hundreds of thousands.
    pub size: u64,
}

/// Where organisations have offices and users travel, with weights.
#[rustfmt::skip]
const BUSINESS: [(&str, u64); 14] = [
    ("US", 25), ("DE", 18), ("GB", 10), ("FR", 8), ("TR", 8), ("ES", 5), ("IT", 5),
    ("NL", 4), ("IN", 4), ("BR", 3), ("AU", 3), ("JP", 3), ("SG", 2), ("CN", 2),
];

impl City {
    pub fn anywhere(dice: &mut Dice) -> &'static City {
        dice.pick(CITIES.iter().map(|city| (city, city.size)))
    }

    pub fn for_business(dice: &mut Dice) -> &'static City {
        let country = dice.pick(BUSINESS);
        City::within(dice, country)
    }

    pub fn within(dice: &mut Dice, country: &str) -> &'static City {
        let cities = CITIES.iter().filter(|city| city.country == country);
        dice.pick(cities.map(|city| (city, city.size)))
    }

    /// The moment of a local hour on a day since 1970.
    pub fn time_ms(&self, day: u64, hour: f64) -> u64 {
        let utc_hour = hour - f64::from(self.utc_offset_hours);
        (day * DAY_MS).saturating_add_signed((utc_hour * HOUR_MS as f64) as i64)
    }

    /// From gate to gate: the great circle at 850 km/h, plus 40 minutes.
    pub fn flight_ms(&self, to: &City) -> u64 {
        let (a, b) = (self.latitude.to_radians(), to.latitude.to_radians());
        let cosine = a.sin() * b.sin() + a.cos() * b.cos() * (self.longitude - to.longitude).to_radians().cos();
        let distance_km = 6_371.0 * cosine.min(1.0).acos();
        ((distance_km / 850.0 + 40.0 / 60.0) * HOUR_MS as f64) as u64
    }
}

const fn city(
    country: &'static str,
    name: &'static str,
    latitude: f64,
    longitude: f64,
    utc_offset_hours: i8,
    size: u64,
) -> City {
    City {
        country,
        name,
        latitude,
        longitude,
        utc_offset_hours,
        size,
    }
}

static CITIES: &[City] = &[
    city("DE", "Berlin", 52.5, 13.4, 1, 37),
    city("DE", "Hamburg", 53.6, 10.0, 1, 19),
    city("DE", "Munich", 48.1, 11.6, 1, 15),
    city("DE", "Cologne", 50.9, 7.0, 1, 11),
    city("DE", "Frankfurt", 50.1, 8.7, 1, 8),
    city("DE", "Leipzig", 51.3, 12.4, 1, 6),
    city("DE", "Freiburg", 48.0, 7.8, 1, 2),
    city("US", "New York", 40.7, -74.0, -5, 83),
    city("US", "Los Angeles", 34.1, -118.2, -8, 38),
    city("US", "Chicago", 41.9, -87.6, -6, 27),
    city("US", "Houston", 29.8, -95.4, -6, 23),
    city("US", "Seattle", 47.6, -122.3, -8, 8),
    city("US", "Denver", 39.7, -105.0, -7, 7),
    city("US", "Atlanta", 33.7, -84.4, -5, 5),
    city("GB", "London", 51.5, -0.1, 0, 89),
    city("GB", "Birmingham", 52.5, -1.9, 0, 11),
    city("GB", "Glasgow", 55.9, -4.3, 0, 6),
    city("GB", "Manchester", 53.5, -2.2, 0, 6),
    city("FR", "Paris", 48.9, 2.4, 1, 21),
    city("FR", "Marseille", 43.3, 5.4, 1, 9),
    city("FR", "Lyon", 45.8, 4.8, 1, 5),
    city("FR", "Nantes", 47.2, -1.6, 1, 3),
    city("TR", "Istanbul", 41.0, 29.0, 3, 157),
    city("TR", "Ankara", 39.9, 32.9, 3, 58),
    city("TR", "Izmir", 38.4, 27.1, 3, 45),
    city("TR", "Gaziantep", 37.1, 37.4, 3, 21),
    city("ES", "Madrid", 40.4, -3.7, 1, 33),
    city("ES", "Barcelona", 41.4, 2.2, 1, 17),
    city("ES", "Seville", 37.4, -6.0, 1, 7),
    city("IT", "Rome", 41.9, 12.5, 1, 28),
    city("IT", "Milan", 45.5, 9.2, 1, 14),
    city("IT", "Palermo", 38.1, 13.4, 1, 6),
    city("NL", "Amsterdam", 52.4, 4.9, 1, 9),
    city("NL", "Rotterdam", 51.9, 4.5, 1, 7),
    city("BR", "São Paulo", -23.6, -46.6, -3, 115),
    city("BR", "Rio de Janeiro", -22.9, -43.2, -3, 62),
    city("BR", "Recife", -8.1, -34.9, -3, 15),
    city("IN", "Mumbai", 19.1, 72.9, 5, 125),
    city("IN", "Delhi", 28.6, 77.2, 5, 110),
    city("IN", "Bengaluru", 13.0, 77.6, 5, 84),
    city("AU", "Sydney", -33.9, 151.2, 10, 52),
    city("AU", "Melbourne", -37.8, 145.0, 10, 50),
    city("AU", "Perth", -32.0, 115.9, 8, 22),
    city("JP", "Tokyo", 35.7, 139.7, 9, 97),
    city("JP", "Osaka", 34.7, 135.5, 9, 27),
    city("SG", "Singapore", 1.4, 103.8, 8, 59),
    city("CN", "Shanghai", 31.2, 121.5, 8, 249),
    city("CN", "Beijing", 39.9, 116.4, 8, 219),
    city("RU", "Moscow", 55.8, 37.6, 3, 130),
    city("VN", "Hanoi", 21.0, 105.8, 7, 84),
    city("NG", "Lagos", 6.5, 3.4, 1, 150),
];
